namespace Actors.Hosting;

/// <summary>Why a call cannot be sent at this point of the host's life, and where it belongs.</summary>
internal static class LifetimeRefusals
{
    internal static ActorsException NotStarted() => Unavailable(
        "Actors cannot be called before the host starts, such as between builder.Build() and app.Run(). "
        + "Move the call into StartAsync of a hosted service, or after 'await app.StartAsync()'.");

    internal static ActorsException NotReached() => Unavailable(
        "The silo has not started, because the host is still starting an earlier hosted service. "
        + "Move the call from the constructor of its hosted service into StartAsync.");

    internal static ActorsException Stopped()
        => Unavailable("Actors has stopped in this process. Call it at the latest in StopAsync of a hosted service.");

    internal static ActorsException InBuild() => Unavailable(
        "Actors does not run while the build generates the OpenAPI document. Register the hosted service that makes this call only "
        + $"if (System.Reflection.Assembly.GetEntryAssembly()?.GetName().Name != \"{BuildTool.Name}\").");

    private static ActorsException Unavailable(string detail) => new(new Refusal(ActorsErrorCode.Unavailable, detail));
}
