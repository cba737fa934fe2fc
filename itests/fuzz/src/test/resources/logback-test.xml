<configuration>
  <!-- FuzzTarget fails on errors. Rejections are expected, and too many to print. -->
  <root level="ERROR"/>
</configuration>
