//! Runs Zenoh's DDS bridge for ROS 2 until it is killed. The argument is its configuration, as JSON5.

use zenoh::internal::plugins::PluginsManager;
use zenoh::internal::runtime::RuntimeBuilder;
use zenoh_plugin_ros2dds::ROS2Plugin;

#[tokio::main]
async fn main() -> zenoh::Result<()> {
    zenoh::init_log_from_env_or("error");
    let config = std::env::args().nth(1).ok_or("usage: dds-bridge JSON5")?;
    let mut plugins = PluginsManager::static_plugins_only();
    plugins.declare_static_plugin::<ROS2Plugin, _>("ros2dds", true);
    let builder = RuntimeBuilder::new(zenoh::Config::from_json5(&config)?);
    let mut runtime = builder.plugins_manager(plugins).build().await?;
    runtime.start().await?;
    std::future::pending().await
}
