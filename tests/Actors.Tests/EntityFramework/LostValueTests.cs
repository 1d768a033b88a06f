using System.Numerics;
using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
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
        var services = new ServiceCollection().AddLogging(logging => logging.AddFakeLogging().SetMinimumLevel(LogLevel.Warning));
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

        Assert.Equal(5, _books.ChangeTracker.Entries().Count());
        Assert.Empty(FindWarnings());
    }

    [Fact]
    public void A_value_that_the_saga_may_never_read_is_added_with_one_warning_for_its_type()
    {
        _books.SignalSaga<Sum>("a", "counted", new Total(7));
        _books.SignalSaga<Sum>("b", "counted", new Total(7));
        _books.StartSaga<Sum>("c", new { Amount = BigInteger.One });

        Assert.Equal(3, _books.ChangeTracker.Entries().Count());
        Assert.Equal(2, FindWarnings().Count());
    }

    private IEnumerable<string> FindWarnings() => _services.GetFakeLogCollector().GetSnapshot()
        .Select(line => line.Message)
        .Where(message => message.Contains(nameof(JsonConvertersAttribute), StringComparison.Ordinal));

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
