using Actors.Sagas;
using Microsoft.AspNetCore.Builder;

namespace Actors.Faults.Services;

/// <summary>A silo whose sagas look up companies at a service with a rate limit.</summary>
internal static class LookupSilo
{
    internal const string Argument = "lookup-silo";
    internal const int PerSecond = 10;

    internal static Task<int> RunAsync()
    {
        var builder = WebApplication.CreateBuilder();
        builder.AddActorsServer(actors => actors.AddSaga<Lookup>());
        return builder.RunActorsAsync();
    }

    internal sealed record Company(string Register);

    [Saga("lookup")]
    internal sealed class Lookup : SagaDefinition<Company>
    {
        protected override void Build(SagaBuilder<Company> saga) => saga.Query("ask", step => step
            .Do(x => HttpCommand.Get($"{x.Input.Register}/companies/{x.Id}"))
            .RateLimit("companies", PerSecond));
    }
}
