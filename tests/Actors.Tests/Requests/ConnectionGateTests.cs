using System.Net;
using System.Net.Sockets;
using Actors.Hosting;
using Actors.Requests;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Requests;

/// <summary>Which connections a server accepts, and which it keeps.</summary>
public sealed class ConnectionGateTests(HttpNode node) : IClassFixture<HttpNode>
{
    private static TimeSpan Limit => Eventually.DefaultTimeout;

    [Theory]
    [InlineData("Max open files            524288               524288               files", 11_596)]
    [InlineData("Max open files            4096                 524288               files", 3072)]
    [InlineData("Max open files            1024                 1024                 files", 256)]
    [InlineData("Max open files            unlimited            unlimited            files", 11_596)]
    public void Connections_leave_files_for_the_rest_of_the_process(string limit, int expected)
    {
        var openFiles = OpenFiles.MaxOf(["Max processes             100                  100                  processes", limit]);

        Assert.Equal(expected, ConnectionGate.MaxOf(new ActorsHttpOptions(), openFiles));
    }

    [Fact]
    public async Task A_connection_beyond_the_limit_is_accepted_when_another_ends_and_a_stop_ends_its_wait()
    {
        var gate = GateOf(1);
        var transport = new GatedTransport(Options.Create(new SocketTransportOptions()), NullLoggerFactory.Instance, gate);
        await using var listener = await transport.BindAsync(new IPEndPoint(IPAddress.Loopback, 0), Cancel);
        using var first = await ConnectAsync(listener.EndPoint);
        using var second = await ConnectAsync(listener.EndPoint);
        await using var open = await listener.AcceptAsync(Cancel).AsTask().WaitAsync(Limit, Cancel);

        var accepting = listener.AcceptAsync(Cancel).AsTask();
        Assert.False(accepting.IsCompleted);
        first.Close();
        await using var next = await accepting.WaitAsync(Limit, Cancel);
        Assert.NotNull(next);

        var waiting = listener.AcceptAsync(Cancel).AsTask();
        await listener.UnbindAsync(Cancel);
        Assert.Null(await waiting.WaitAsync(Limit, Cancel));
    }

    [Fact]
    public async Task Other_work_has_a_turn_while_connections_keep_coming()
    {
        await using var listener = new GatedListener(new EndlessListener(), GateOf(1000));
        var turns = new HeldContext();
        var before = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(turns);
        var accepted = Enumerable.Range(0, 1000).TakeWhile(_ => listener.AcceptAsync(Cancel).AsTask().IsCompleted).Count();
        SynchronizationContext.SetSynchronizationContext(before);

        Assert.Equal(GatedListener.AcceptsPerTurn - 1, accepted);
    }

    [Fact]
    public async Task Only_some_connections_are_kept_and_those_stay_until_they_end()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton<IStartupFilter>(new KeptConnections(1));
        await using var server = builder.Build();
        await server.StartAsync(Cancel);
        using var first = new HttpClient();
        using var second = new HttpClient();

        bool[] kept = [await IsKeptAsync(first), await IsKeptAsync(second), await IsKeptAsync(first)];
        first.Dispose();

        Assert.Equal([true, false, true], kept);
        await Eventually.HoldsAsync(() => IsKeptAsync(second));

        async Task<bool> IsKeptAsync(HttpClient client)
        {
            using var response = await client.GetAsync(server.Urls.First(), Cancel);
            return response.Headers.ConnectionClose is not true;
        }
    }

    [Fact]
    public void A_server_of_its_own_has_these_rules()
    {
        var services = node.Host.Services;

        Assert.Single(services.GetServices<IStartupFilter>().OfType<KeptConnections>());
        Assert.Single(services.GetServices<IConnectionListenerFactory>().OfType<GatedTransport>());
        Assert.Empty(services.GetServices<IConnectionListenerFactory>().OfType<SocketTransportFactory>());
    }

    [Theory]
    [InlineData(ActorsErrorCode.Overloaded, 200, "")]
    [InlineData(ActorsErrorCode.Overloaded, 300, "close")]
    [InlineData(ActorsErrorCode.NotFound, 300, "")]
    public async Task A_server_that_is_behind_closes_the_connections_that_it_refuses(ActorsErrorCode code, int pending, string header)
    {
        var gate = new ConnectionGate(1, NullLogger<ConnectionGate>.Instance) { CountPendingWork = () => pending };
        await using var services = new ServiceCollection().AddSingleton(gate).BuildServiceProvider();
        var context = new DefaultHttpContext { RequestServices = services, Request = { Protocol = "HTTP/1.1" } };

        await Problems.WriteAsync(context, new Refusal(code, "Not now."));

        Assert.Equal(header, $"{context.Response.Headers.Connection}");
    }

    [Fact]
    public void A_wrong_limit_does_not_hide_other_wrong_settings()
    {
        var services = new ServiceCollection().AddSingleton<IConfiguration>(new ConfigurationBuilder().Build()).AddLogging();
        services.AddOptions<ActorsHttpOptions>().Validate(_ => false, "first").ValidateOnStart();
        services.AddOptions<ActorsClientOptions>().Validate(_ => false, "second").ValidateOnStart();
        GatedTransport.AddTo(services);
        using var provider = services.BuildServiceProvider();

        var errors = Assert.Throws<AggregateException>(provider.GetRequiredService<ConnectionGate>);

        Assert.Equal(2, errors.InnerExceptions.Count);
    }

    private static ConnectionGate GateOf(int max) => new(max, NullLogger<ConnectionGate>.Instance);

    private static async Task<TcpClient> ConnectAsync(EndPoint endpoint)
    {
        var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)endpoint, Cancel);
        return client;
    }

    /// <summary>Never runs what has yielded, so that a yield cannot be missed.</summary>
    private sealed class HeldContext : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state)
        {
        }
    }

    private sealed class EndlessListener : IConnectionListener
    {
        public EndPoint EndPoint { get; } = new IPEndPoint(IPAddress.Loopback, 0);

        public ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
            => new(new DefaultConnectionContext());

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => default;

        public ValueTask DisposeAsync() => default;
    }
}
