using System.Net;
using System.Net.Sockets;
using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Clustering;

/// <summary>
/// Checks before a silo joins that no other process uses its endpoints. Orleans would share a port that is in use, and declare the older
/// silo at the same endpoint dead. Two silos with the same settings would keep ending each other.
/// </summary>
internal sealed class EndpointStartup(IOptions<EndpointOptions> options, IServiceProvider services, TimeProvider time) : StartupStep
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    /// <summary>How long to wait for a heartbeat. An active silo writes one to the membership table every 2 s.</summary>
    private static readonly TimeSpan SignOfLife = TimeSpan.FromSeconds(6);

    private static readonly DateTime LongAgo = new(2000, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    protected override async Task PrepareAsync(CancellationToken cancellationToken)
    {
        var (silo, gateway) = (options.Value.SiloListeningEndpoint, options.Value.GatewayListeningEndpoint);
        var advertised = new IPEndPoint(options.Value.AdvertisedIPAddress!, options.Value.SiloPort);
        gateway ??= new IPEndPoint(advertised.Address, options.Value.GatewayPort);

        // Both at once: Windows does not refuse a closed port within the timeout.
        await Task.WhenAll(
            CheckListeningAsync(silo ?? advertised, "Actors:Silo:Port", cancellationToken),
            CheckListeningAsync(gateway, "Actors:Silo:GatewayPort", cancellationToken)).ConfigureAwait(false);
        if (silo is not null && !silo.Equals(advertised)) await CheckAdvertisedAsync(advertised, cancellationToken).ConfigureAwait(false);
        if (FailoverExtensions.IsLocalhost(services) || services.GetService<IMembershipTable>() is not { } table) return;
        await ForgetLaterAsync(table, cancellationToken).ConfigureAwait(false);
    }

    private static async Task CheckListeningAsync(IPEndPoint endpoint, string setting, CancellationToken cancellationToken)
    {
        try
        {
            using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(endpoint.Address, 0));
        }
        catch (SocketException exception)
        {
            throw new ActorsSetupException(
                $"The silo cannot listen at {endpoint.Address}: {exception.Message}. Set Actors:Silo:Address (Actors__Silo__Address) to an address of this machine. "
                + "If other silos reach this machine at a different address, set Actors:Silo:ListenAddress "
                + "(Actors__Silo__ListenAddress) to 0.0.0.0.",
                exception)
            { IsTransient = true };
        }

        var local = endpoint.Address.Equals(IPAddress.Any) ? new IPEndPoint(IPAddress.Loopback, endpoint.Port)
            : endpoint.Address.Equals(IPAddress.IPv6Any) ? new IPEndPoint(IPAddress.IPv6Loopback, endpoint.Port)
            : endpoint;
        if (!await AnswersAsync(local, cancellationToken).ConfigureAwait(false)) return;
        throw new ActorsSetupException(
            $"Another process already listens at {endpoint}. Stop it, or set {setting} "
            + $"({setting.Replace(":", "__", StringComparison.Ordinal)}) to a free port. Silos on one machine each need "
            + "their own Actors:Silo:Port, Actors:Silo:GatewayPort and Actors:Http:Urls.")
        { IsTransient = true };
    }

    /// <summary>
    /// Checks that no silo on another machine advertises the same endpoint. An open port proves nothing, because it may belong to the
    /// port forwarder of this silo's own container. So only a silo that still writes heartbeats to the membership table counts.
    /// </summary>
    private async Task CheckAdvertisedAsync(IPEndPoint endpoint, CancellationToken cancellationToken)
    {
        if (services.GetService<IMembershipTable>() is not { } table) return;
        if (!await AnswersAsync(endpoint, cancellationToken).ConfigureAwait(false)) return;
        await table.InitializeMembershipTableAsync(true, cancellationToken).ConfigureAwait(false);
        if (await FindAsync(table, endpoint, cancellationToken).ConfigureAwait(false) is not { } before) return;
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < SignOfLife)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(500), time, cancellationToken).ConfigureAwait(false);
            if (await FindAsync(table, endpoint, cancellationToken).ConfigureAwait(false) is not { } now) return;
            if (now.IAmAliveTime == before.IAmAliveTime) continue;
            throw new ActorsSetupException(
                $"Another silo of this cluster already uses {endpoint} ({now.HostName}). "
                + "Give this silo its own endpoint with Actors:Silo:Address (Actors__Silo__Address) "
                + "or Actors:Silo:Port (Actors__Silo__Port).")
            { IsTransient = true };
        }
    }

    /// <summary>
    /// Removes earlier silos of this endpoint that seem to have started later than this one, because the clock was set back since. They
    /// are dead, as no process listens here. Orleans would treat this silo as the older one and end it, until the clock has caught up.
    /// </summary>
    private async Task ForgetLaterAsync(IMembershipTable table, CancellationToken cancellationToken)
    {
        var own = services.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        await table.InitializeMembershipTableAsync(true, cancellationToken).ConfigureAwait(false);
        while (true)
        {
            var all = await table.ReadAllAsync(cancellationToken).ConfigureAwait(false);
            var later = all.Members.FirstOrDefault(member
                => member.Item1.SiloAddress.Endpoint.Equals(own.Endpoint) && member.Item1.SiloAddress.Generation > own.Generation);
            if (later is not { Item1: var entry, Item2: var etag }) return;

            // Only dead silos can be removed, by the time of their last heartbeat. If the table has changed since the read, read it again.
            (entry.Status, entry.SuspectTimes, entry.StartTime, entry.IAmAliveTime) = (SiloStatus.Dead, [], LongAgo, LongAgo);
            if (!await table.UpdateRowAsync(entry, etag, all.Version.Next(), cancellationToken).ConfigureAwait(false)) continue;
            await table.CleanupDefunctSiloEntriesAsync(LongAgo.AddDays(1), cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<MembershipEntry?> FindAsync(IMembershipTable table, IPEndPoint endpoint, CancellationToken cancellationToken)
    {
        var all = await table.ReadAllAsync(cancellationToken).ConfigureAwait(false);
        return all.Members.Select(member => member.Item1)
            .FirstOrDefault(entry => entry.Status == SiloStatus.Active && entry.SiloAddress.Endpoint.Equals(endpoint));
    }

    private static async Task<bool> AnswersAsync(IPEndPoint endpoint, CancellationToken cancellationToken)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limited.CancelAfter(ConnectTimeout);
        using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(endpoint, limited.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception exception) when (exception is SocketException || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return false;
        }
    }
}
