package io.patchbay.itests.distribution;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.tools.attach.VirtualMachine;

import io.patchbay.testsupport.LiveHeap;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.util.List;

import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Measures the heap of a router, and suspends its threads. It must run with {@link #OPTIONS}. */
final class RouterJvm implements AutoCloseable {
    /** With these, a full collection leaves neither dead nor softly reachable objects behind. */
    static final List<String> OPTIONS =
            List.of(
                    "-Xmx1g",
                    "-XX:+UseSerialGC",
                    "-XX:MarkSweepDeadRatio=0",
                    "-XX:SoftRefLRUPolicyMSPerMB=0",
                    "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:0");

    private final JMXConnector management;
    private final com.sun.jdi.VirtualMachine debugger;
    private final MemoryMXBean memory;
    private final List<MemoryPoolMXBean> pools;

    RouterJvm(RouterProcess router) throws Exception {
        String pid = Long.toString(router.handle().pid());
        VirtualMachine attached = VirtualMachine.attach(pid);
        management =
                JMXConnectorFactory.connect(
                        new JMXServiceURL(attached.startLocalManagementAgent()));
        attached.detach();
        var server = management.getMBeanServerConnection();
        memory = ManagementFactory.getPlatformMXBean(server, MemoryMXBean.class);
        pools = ManagementFactory.getPlatformMXBeans(server, MemoryPoolMXBean.class);
        AttachingConnector connector =
                Bootstrap.virtualMachineManager().attachingConnectors().stream()
                        .filter(it -> it.name().equals("com.sun.jdi.ProcessAttach"))
                        .findFirst()
                        .orElseThrow();
        var arguments = connector.defaultArguments();
        arguments.get("pid").setValue(pid);
        debugger = connector.attach(arguments);
    }

    long liveHeap() {
        return LiveHeap.of(memory, pools);
    }

    /**
     * Suspends a thread while it waits for work, so that it holds no lock. Returns the task that
     * resumes it.
     */
    Runnable suspend(String name) {
        ThreadReference thread =
                debugger.allThreads().stream()
                        .filter(it -> it.name().equals(name))
                        .findFirst()
                        .orElseThrow();
        RouterProcess.eventually()
                .until(
                        () -> {
                            thread.suspend();
                            boolean isIdle = thread.status() == ThreadReference.THREAD_STATUS_WAIT;
                            if (!isIdle) {
                                thread.resume();
                            }
                            return isIdle;
                        });
        return thread::resume;
    }

    @Override
    public void close() throws IOException {
        debugger.dispose();
        management.close();
    }
}
