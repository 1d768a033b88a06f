using System.Numerics;
using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using NodaTime;

namespace Actors.Tests.EntityFramework;

/// <summary>A process that is no silo adds messages with a <see cref="BigInteger"/>, for which it has no converter.</summary>
public sealed class LostValueTests : IDisposable
{
    private readonly ServiceProvider _services;
    private readonly IServiceScope _scope;
    private readonly Books _books;

    public LostValueTests()
    {
        var services = new ServiceCollection().AddLogging();
        services.AddDbContext<Books>(options => options.UseSqlite("Data Source=:memory:")).AddActorsOutbox<Books>();
        _services = services.BuildServiceProvider();
        _scope = _services.CreateScope();
        _books = _scope.ServiceProvider.GetRequiredService<Books>();
    }

    public void Dispose()
    {
        _scope.Dispose();
        _services.Dispose();
    }

    [Fact]
    public void A_command_or_an_input_that_loses_a_value_is_refused()
    {
        AssertRefused(() => _books.SendCommand("id", new Count(Amount: 7)));
        AssertRefused(() => _books.SendCommand("id", new Count(Parts: [7])));
        AssertRefused(() => _books.StartSaga("id", new Total(7)));
        AssertRefused(() => _books.StartSaga<Sum>("id", (object)new Total(7)));
    }

    [Fact]
    public void A_message_that_loses_nothing_is_added()
    {
        _books.SendCommand("empty", new Count(Amount: null, Parts: []));
        _books.SendCommand("converted", new Count(At: Instant.FromUnixTimeSeconds(7)));
        _books.SendCommand("untyped", new Count(Other: new { Amount = 7 }));
        _books.StartSaga<Sum>("id", new Dictionary<string, object> { ["amount"] = "7" });
        _books.SignalSaga<Sum>("id", "counted", new { Amount = "7" });
        _books.SignalSaga<Sum>("id", "paired", (Amount: 7, Unit: "kg"));

        Assert.Equal(6, _books.ChangeTracker.Entries().Count());
    }

    [Fact]
    public void A_signal_or_an_input_of_another_type_that_loses_a_value_is_refused()
    {
        AssertRefused(() => _books.SignalSaga<Sum>("a", "counted", new Total(7)));
        AssertRefused(() => _books.StartSaga<Sum>("c", new { Amount = BigInteger.One }));
    }

    private void AssertRefused(Action add)
    {
        var refused = Assert.Throws<ActorsException>(add);

        Assert.Equal(ActorsErrorCode.InvalidRequest, refused.Code);
        Assert.Contains(nameof(BigInteger), refused.Message, StringComparison.Ordinal);
        Assert.Contains(nameof(JsonConvertersAttribute), refused.Message, StringComparison.Ordinal);
        Assert.False(_books.ChangeTracker.HasChanges());
    }

    private sealed record Count(BigInteger? Amount = null, BigInteger[]? Parts = null, Instant? At = null, object? Other = null)
        : ICommand<Tally>;

    [Entity("lost-tally")]
    private sealed class Tally : Entity<JournalState>, IHandle<Count>
    {
        public HandlerResult Handle(Count command) => Update(State);
    }

    private sealed record Total(BigInteger Amount) : ISagaInput<Sum>;

    [Saga("lost-sum")]
    private sealed class Sum : SagaDefinition<Total>
    {
        protected override void Build(SagaBuilder<Total> saga)
            => saga.Pivot("call", step => step.Do(_ => HttpCommand.Post("https://a.example/")));
    }
}
