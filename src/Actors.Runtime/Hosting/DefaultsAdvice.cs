using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>Tells a program that has selected no defaults what those of this release would give it.</summary>
internal sealed partial class DefaultsAdvice(IOptions<ActorsDefaults> defaults, ILogger<DefaultsAdvice> logger) : LifecycleService
{
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        if (defaults.Value.Release is null) LogAdvice(ActorsDefaults.Released, ActorsDefaults.Current);
        return Task.CompletedTask;
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "This silo has the defaults of {Released}. Set Actors:Defaults to '{Current}', and an outage or a bug undoes no saga, "
            + "no refusal is guessed, no call is repeated with a key that may be forgotten, and no method overlaps itself.")]
    private partial void LogAdvice(string released, string current);
}
