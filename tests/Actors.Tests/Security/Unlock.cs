using Actors.Jobs;

namespace Actors.Tests.Security;

/// <summary>A job with a secret in its input. It fails with an exception that quotes the rest.</summary>
internal sealed class Unlock : IJob<Combination>
{
    public Task RunAsync(Combination input, JobContext job, CancellationToken cancellationToken)
        => throw new JobFailedException($"The vault {input.Label} does not open.");
}

internal sealed record Combination(string Label, [Secret] string Code);
