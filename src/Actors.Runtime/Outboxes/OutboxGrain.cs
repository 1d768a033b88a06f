using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Placement;

namespace Actors.Outboxes;

/// <summary>Placed by hash, so that silos that activate it at the same time choose the same place.</summary>
[Reentrant, GrainType(OutboxRules.GrainType), HashBasedPlacement]
internal sealed class OutboxGrain(ILogger<OutboxGrain> logger) : Grain, IOutboxGrain
{
    // Processes report and answer in real time, also while a test moves the application's clock.
    private readonly OutboxDirectory _outboxes = new(TimeProvider.System, logger);

    public Task ReportAsync(OutboxReport report, IOutboxProcess process, CancellationToken cancellationToken)
    {
        _outboxes.Note(report, process);

        // Only this activation knows that a process has ended with failed messages.
        if (report.NeedsAttention) DelayDeactivation(OutboxDirectory.Memory);
        return Task.CompletedTask;
    }

    public Task<OutboxDescription[]> ListAsync(CancellationToken cancellationToken) => _outboxes.ListAsync(cancellationToken);

    public Task<OutboxOutcome> ActAsync(ActOnOutbox action, CancellationToken cancellationToken)
        => _outboxes.ActAsync(action, cancellationToken);
}
