namespace Actors.Tests.Support;

/// <summary>For a host whose code reads <see cref="ActorsContext.Current"/> itself.</summary>
public sealed class EmptyFilter : IActorsFilter
{
    public Task InvokeAsync(ActorsCall call, Func<Task> proceed) => proceed();
}
