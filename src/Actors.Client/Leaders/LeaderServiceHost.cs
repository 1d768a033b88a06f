using Actors.Hosting;
using Actors.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Leaders;

/// <summary>Campaigns until the host stops, and runs the service while this process leads.</summary>
internal sealed partial class LeaderServiceHost<TService>(
    string role, LeaderServiceOptions options, LeaderClient leaders, IServiceScopeFactory scopes, TimeProvider time, ILogger<LeaderServiceHost<TService>> logger)
    : BackgroundService
    where TService : class, ILeaderService
{
    private Resign? _owed;

    internal OrleansLifetime? Orleans { get; init; }

    internal ProcessStandIn? StandIn { get; init; }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        Traces.Leave();
        if (Orleans is not null && !await Orleans.WaitForPlaceAsync(stoppingToken).ConfigureAwait(false)) return;
        try
        {
            while (true)
            {
                await CampaignOnceAsync(stoppingToken).ConfigureAwait(false);
                await Task.Delay(options.Pause, time, stoppingToken).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            LogStopped(role, options.Candidate);
        }
    }

    private async Task CampaignOnceAsync(CancellationToken hostStopping)
    {
        try
        {
            // The last resignation was not confirmed. Its lease would keep every candidate waiting, including this one.
            if (_owed is not null) await leaders.ResignAsync(role, _owed, hostStopping).ConfigureAwait(false);
            _owed = null;
            var handle = await leaders.CampaignAsync(role, options.Candidate, options.Campaign, hostStopping).ConfigureAwait(false);
            await using (handle.ConfigureAwait(false))
            {
                await LeadAsync(handle, hostStopping).ConfigureAwait(false);
            }

            _owed = handle.Owed;
        }
        catch (ActorsException exception)
        {
            LogCampaignFailed(exception, role, options.Candidate);
        }
    }

    /// <summary>Returns only when the service has ended, because the caller resigns after that.</summary>
    private async Task LeadAsync(LeaderHandle handle, CancellationToken hostStopping)
    {
        LogElected(role, handle.Candidate, handle.Term);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(hostStopping, handle.SteppingDown, handle.YieldRequested);
        string end;

        // Disposing the registration waits for a callback that is in progress.
        using (handle.Lost.Register(() => Overrun(handle)))
        {
            end = await RunAsync(handle, stop.Token).ConfigureAwait(false);
        }

        LeaderServiceInstruments.Ended(end);
        LogEnded(role, handle.Candidate, handle.Term, end);
    }

    private async Task<string> RunAsync(LeaderHandle handle, CancellationToken stop)
    {
        try
        {
            var scope = scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                var service = ActivatorUtilities.GetServiceOrCreateInstance<TService>(scope.ServiceProvider);
                await service.RunAsync(new LeaderContext(handle, stop), stop).ConfigureAwait(false);
            }

            return stop.IsCancellationRequested ? LeaderServiceInstruments.Stopped : LeaderServiceInstruments.Completed;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return LeaderServiceInstruments.Stopped;
        }
        catch (Exception exception)
        {
            // The service is user code: an exception ends its term, not the process.
            LogServiceFailed(exception, role, handle.Candidate, handle.Term);
            return LeaderServiceInstruments.Failed;
        }
    }

    /// <summary>Called when the term was lost while the service is still running.</summary>
    private void Overrun(LeaderHandle handle)
    {
        LeaderServiceInstruments.Overran();
        LogOverran(role, handle.Candidate, handle.Term);
        if (options.OnOverrun != OverrunAction.FailFast) return;
        if (StandIn is not null && options.FailFast == ProcessEnd.Now)
        {
            StandIn.End();
            return;
        }

        options.FailFast($"The leader service for role '{role}' was still running when '{handle.Candidate}' lost term {handle.Term}.");
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Role '{Role}': '{Candidate}' was elected in term {Term}. Starting the service.")]
    private partial void LogElected(string role, string candidate, long term);

    [LoggerMessage(Level = LogLevel.Information, Message = "Role '{Role}': the service of '{Candidate}' in term {Term} has ended: {End}.")]
    private partial void LogEnded(string role, string candidate, long term, string end);

    [LoggerMessage(Level = LogLevel.Information, Message = "Role '{Role}': '{Candidate}' no longer campaigns because its host is stopping.")]
    private partial void LogStopped(string role, string candidate);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Role '{Role}': '{Candidate}' could not campaign. Retrying.")]
    private partial void LogCampaignFailed(Exception exception, string role, string candidate);

    [LoggerMessage(Level = LogLevel.Error, Message = "Role '{Role}': the service of '{Candidate}' in term {Term} failed.")]
    private partial void LogServiceFailed(Exception exception, string role, string candidate, long term);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "Role '{Role}': the service of '{Candidate}' is still running although term {Term} was lost. Another leader may be running at the same time. "
            + "Make the service stop sooner after its token is cancelled, or increase CampaignOptions.StopAllowance.")]
    private partial void LogOverran(string role, string candidate, long term);
}
