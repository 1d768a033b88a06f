using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>A program of the control plane.</summary>
internal sealed class Daemon(string[] command, Func<CancellationToken, Task<bool>>? isReady = null) : ServerProcess(command[0])
{
    protected override IReadOnlyList<string> Command() => command;

    protected override Task<bool> AnswersAsync(CancellationToken cancellationToken)
        => isReady?.Invoke(cancellationToken) ?? Task.FromResult(true);
}
