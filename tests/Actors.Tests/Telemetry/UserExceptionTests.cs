using System.Text.Json.Nodes;
using Actors.Commands;
using Actors.Entities;
using Actors.Leaders;
using Actors.Leaders.Partitions;
using Actors.Locks;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Testing;
using Actors.Tests.EntityFramework;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

namespace Actors.Tests.Telemetry;

/// <summary>What the application's code throws reaches the log with its stack trace, also where the caller only gets a refusal.</summary>
public sealed class UserExceptionTests(UserExceptionTests.Node node) : IClassFixture<UserExceptionTests.Node>
{
    private ActorsClient Client => node.Host.Client;

    [Fact]
    public async Task The_upgrade_of_a_command_is_logged()
    {
        await Assert.ThrowsAnyAsync<ActorsException>(() => ExecuteAsync("command", new Write("upgrade command")));

        await LoggedAsync("upgrade command", LogLevel.Warning);
    }

    [Fact]
    public async Task The_upgrade_of_a_state_is_logged()
    {
        await ExecuteAsync("state", new Plant("upgrade state"));
        await node.Host.RestartAsync();
        await Assert.ThrowsAnyAsync<ActorsException>(() => ExecuteAsync("state", new Write("next")));

        await LoggedAsync("upgrade state", LogLevel.Warning, "was refused");
    }

    [Fact]
    public async Task The_upgrade_of_the_command_of_a_timer_is_logged()
    {
        await ExecuteAsync("timer", new Remind("upgrade timer"));
        await node.Host.AdvanceAsync(TimeSpan.FromSeconds(2));

        await LoggedAsync("upgrade timer", LogLevel.Warning);
    }

    [Theory]
    [InlineData("upgrade checked")]
    [InlineData("set checked")]
    public async Task The_check_of_a_command_that_is_sent_later_is_logged(string text)
    {
        var targets = node.Host.Services.GetRequiredService<ILocalTargets>();

        Assert.NotNull(targets.CheckCommand("page", "write", $$"""{"text":"{{text}}"}"""));
        await LoggedAsync(text, LogLevel.Warning);
    }

    [Fact]
    public async Task A_state_that_cannot_be_indexed_is_logged()
    {
        await Client.Entities.Get<Card>("index").ExecuteAsync(new Label("set index"), cancellationToken: Cancel);

        await LoggedAsync("set index", LogLevel.Warning, "is not indexed");
    }

    [Theory]
    [InlineData("upgrade input")]
    [InlineData("compute deadline")]
    public async Task The_check_of_the_input_of_a_saga_is_logged(string text)
    {
        await Assert.ThrowsAsync<ActorsException>(() => Client.Sagas.StartAsync<Review>(text, new Write(text), cancellationToken: Cancel));

        await LoggedAsync(text, LogLevel.Warning);
    }

    [Fact]
    public async Task The_upgrade_of_a_signal_is_logged()
    {
        var saga = await Client.Sagas.StartAsync<Review>("signal", new Write("fine"), cancellationToken: Cancel);
        await Assert.ThrowsAsync<ActorsException>(() => saga.SignalAsync("note", new Write("upgrade signal"), Cancel));

        await LoggedAsync("upgrade signal", LogLevel.Warning);
    }

    [Fact]
    public async Task The_build_of_a_saga_class_is_logged()
    {
        var services = new ServiceCollection().AddOptions().AddSagas().AddSingleton(new SagaDefinitionType(typeof(Unbuilt)));
        await using var provider = services.AddFakeLogging().BuildServiceProvider();

        Assert.Single(provider.GetRequiredService<SagaRegistry>().Faults);
        Assert.Contains(provider.GetFakeLogCollector().GetSnapshot(), record => Has(record, "build saga", LogLevel.Error));
    }

    [Fact]
    public async Task The_delivery_of_an_outbox_message_is_logged()
    {
        await using var scope = node.Host.Services.CreateAsyncScope();
        var books = scope.ServiceProvider.GetRequiredService<Books>();
        books.StartSaga("review", "outbox", """{"text":"set outbox"}""");

        await books.SaveChangesAsync(Cancel);

        await LoggedAsync("set outbox", LogLevel.Warning, "outbox message");
    }

    [Fact]
    public async Task The_work_on_a_partition_is_logged()
    {
        await using var member = await Client.Leaders.Partitions.JoinAsync(
            "failing", "a", new JoinOptions { Partitions = 1 }, (_, _) => throw new Mistake("work partition"), Cancel);

        await LoggedAsync("work partition", LogLevel.Error);
    }

    [Fact]
    public async Task A_callback_of_a_partition_is_logged()
    {
        var registered = new TaskCompletionSource();
        var options = new JoinOptions { Partitions = 1 };
        await using var member = await Client.Leaders.Partitions.JoinAsync("stopping", "a", options, Work, Cancel);
        await registered.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);

        await member.LeaveAsync();

        await LoggedAsync("stop partition", LogLevel.Error);

        Task Work(PartitionContext owned, CancellationToken stopping)
        {
            stopping.Register(() => throw new Mistake("stop partition"));
            registered.SetResult();
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task A_callback_of_a_lost_lock_is_logged()
    {
        await using var held = await Client.Locks.AcquireAsync("lost", cancellationToken: Cancel);
        await using var set = new LockSetHandle([held]);
        held.Lost.Register(() => throw new Mistake("lose lock"));
        set.Lost.Register(() => throw new Mistake("lose set"));

        await Client.Locks.BreakAsync("lost", held.FencingToken, "test", Cancel);

        await LoggedAsync("lose lock", LogLevel.Error);
        await LoggedAsync("lose set", LogLevel.Error);
    }

    [Fact]
    public async Task A_callback_of_a_lost_role_is_logged()
    {
        var options = new CampaignOptions { Ttl = TimeSpan.FromSeconds(10) };
        await using var leader = await Client.Leaders.CampaignAsync("lost", "a", options, Cancel);
        leader.Lost.Register(() => throw new Mistake("lose role"));

        await node.Host.AdvanceAsync(options.Ttl * 2);

        await LoggedAsync("lose role", LogLevel.Error);
    }

    private static bool Has(FakeLogRecord record, string thrown, LogLevel level)
        => record.Level == level
            && record.Exception?.GetBaseException() is Mistake { StackTrace: not null } mistake
            && mistake.Message == thrown;

    private IReadOnlyList<FakeLogRecord> Logged() => node.Host.Services.GetFakeLogCollector().GetSnapshot();

    private Task LoggedAsync(string thrown, LogLevel level, string text = "") => Eventually.HoldsAsync(
        () => Logged().Any(record => Has(record, thrown, level) && record.Message.Contains(text, StringComparison.Ordinal)));

    private Task ExecuteAsync(string id, ICommand<Page> command)
        => Client.Entities.Get<Page>(id).ExecuteAsync(command, cancellationToken: Cancel);

    /// <summary>Throws if a text names the action, so that each test finds its own exception.</summary>
    private static string Pass(string action, string text)
        => text.StartsWith(action, StringComparison.Ordinal) ? throw new Mistake(text) : text;

    public sealed class Node : SharedHost
    {
        private readonly TempFolder _folder = new();

        public override async ValueTask DisposeAsync()
        {
            await base.DisposeAsync();
            _folder.Dispose();
        }

        protected override async Task<ActorsTestHost> StartAsync()
        {
            var database = $"Data Source={_folder.Combine("books.db")};Pooling=false";
            await using var books = new Books(new DbContextOptionsBuilder().UseSqlite(database).Options);
            await books.Database.EnsureCreatedAsync();

            return await ActorsTestHost.StartAsync(
                actors => actors.AddEntity<Page>().AddEntity<Card>().AddSaga<Review>(),
                silo => silo.Services
                    .AddFakeLogging()
                    .AddDbContext<Books>(options => options.UseSqlite(database))
                    .AddActorsOutbox<Books>());
        }
    }

    internal sealed class Mistake(string message) : Exception(message);

    internal sealed record Write(string Text) : ICommand<Page>, IUpgradable
    {
        public string Text { get; } = Pass("set", Text);

        public static void Upgrade(JsonObject stored) => Pass("upgrade", $"{stored["text"]}");
    }

    internal sealed record Plant(string Text) : ICommand<Page>;

    internal sealed record Remind(string Text) : ICommand<Page>;

    internal sealed record Label(string Text) : ICommand<Card>;

    internal sealed class PageState : IUpgradable
    {
        public string Text { get; set; } = "";

        public static void Upgrade(JsonObject stored) => Pass("upgrade", $"{stored["text"]}");
    }

    [Entity("page")]
    internal sealed class Page : Entity<PageState>, IHandle<Write>, IHandle<Plant>, IHandle<Remind>
    {
        public HandlerResult Handle(Write command) => Update(State);

        public HandlerResult Handle(Plant command) => Update(new PageState { Text = command.Text });

        public HandlerResult Handle(Remind command) => Update(State).Schedule("remind", TimeSpan.FromSeconds(1), new Write(command.Text));
    }

    /// <summary>It can be written, but its setter throws when the index reads it back.</summary>
    internal sealed class CardState
    {
        private string _text = "";

        public string Text { get => _text; set => _text = Pass("set", value); }

        internal static CardState Of(string text) => new() { _text = text };
    }

    [Entity("card"), Indexed(nameof(CardState.Text))]
    internal sealed class Card : Entity<CardState>, IHandle<Label>
    {
        public HandlerResult Handle(Label command) => Update(CardState.Of(command.Text));
    }

    [Saga("review")]
    internal sealed class Review : SagaDefinition<Write>
    {
        protected override void Build(SagaBuilder<Write> saga) => saga
            .Deadline(x => TimeSpan.FromDays(Pass("compute", x.Input.Text).Length))
            .WaitFor<Write>("note", TimeSpan.FromDays(1));
    }

    [Saga("unbuilt")]
    internal sealed class Unbuilt : SagaDefinition<Write>
    {
        protected override void Build(SagaBuilder<Write> saga) => throw new Mistake("build saga");
    }
}
