using System.Net;
using Actors.Testing;

namespace Actors.Tests.Support;

/// <summary>A RabbitMQ of our own. It, its Erlang node and its port mapper listen only on free loopback ports.</summary>
public sealed class RabbitMqServer : ServerProcess
{
    public const string Missing = "RabbitMQ is missing. Install it (Debian: apt-get install rabbitmq-server) to run this test.";

    // The program of this name on the path would switch to the user and the folders of the machine's own server.
    private const string Program = "/usr/lib/rabbitmq/bin/rabbitmq-server";

    public RabbitMqServer() : base("rabbitmq")
    {
        File.WriteAllText(Path.Combine(Folder, "plugins"), "[].");
        File.WriteAllText(Path.Combine(Folder, "empty.conf"), "");
        File.WriteAllText(Path.Combine(Folder, "rabbitmq.conf"), $"listeners.tcp.1 = {IPAddress.Loopback}:{Port}\n");
        Variables = new Dictionary<string, string>
        {
            ["HOME"] = Folder,
            ["ERL_EPMD_ADDRESS"] = $"{IPAddress.Loopback}",
            ["ERL_EPMD_PORT"] = $"{LoopbackPorts.Next()}",
            ["RABBITMQ_CONF_ENV_FILE"] = Path.Combine(Folder, "empty.conf"),
            ["RABBITMQ_CONFIG_FILE"] = Path.Combine(Folder, "rabbitmq.conf"),
            ["RABBITMQ_DIST_PORT"] = $"{LoopbackPorts.Next()}",
            ["RABBITMQ_ENABLED_PLUGINS_FILE"] = Path.Combine(Folder, "plugins"),
            ["RABBITMQ_LOG_BASE"] = Folder,
            ["RABBITMQ_LOGS"] = "-",
            ["RABBITMQ_MNESIA_BASE"] = Folder,
            ["RABBITMQ_NODENAME"] = "rabbit@localhost",
            ["RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS"] = "+S 1 +sbwt none -kernel inet_dist_use_interface {127,0,0,1}",
        };
    }

    public static bool IsInstalled => File.Exists(Program);

    public Uri Address => new($"amqp://{IPAddress.Loopback}:{Port}");

    protected override IReadOnlyDictionary<string, string> Variables { get; }

    // Without a running port mapper, Erlang would start one as a daemon, which would outlive the test.
    protected override IReadOnlyList<string> Command() => ["sh", "-c", $"epmd & until epmd -names; do sleep 0.1; done; {Program}"];

    protected override Task<bool> AnswersAsync(CancellationToken cancellationToken)
        => Task.FromResult(Output.Contains("Server startup complete", StringComparison.Ordinal));
}
