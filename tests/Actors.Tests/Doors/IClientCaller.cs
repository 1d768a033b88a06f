namespace Actors.Tests.Doors;

/// <summary>Runs a call of the .NET client where a user's code would, and gives the test its result or its exception.</summary>
internal interface IClientCaller
{
    Task<T> CallAsync<T>(Func<ActorsClient, Task<T>> call);

    async Task CallAsync(Func<ActorsClient, Task> call) => await CallAsync(async actors =>
    {
        await call(actors);
        return true;
    });
}

/// <summary>The test itself calls the client.</summary>
internal sealed class DirectCaller(ActorsClient actors) : IClientCaller
{
    public Task<T> CallAsync<T>(Func<ActorsClient, Task<T>> call) => call(actors);
}
