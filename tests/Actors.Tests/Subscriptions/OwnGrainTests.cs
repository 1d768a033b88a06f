using Actors.Commands;
using Actors.Subscriptions;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Subscriptions;

/// <summary>A user's own grain as the target of a subscriber's commands.</summary>
public sealed class OwnGrainTests
{
    [Fact]
    public async Task It_recognizes_a_repeated_event_also_after_its_command_was_renamed()
    {
        var forwarder = new Forwarder();
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Note>(),
            silo => silo.Services.AddSingleton(forwarder).AddSubscriber<Forwarder>("forward", options => options.On<Note, Noted>().FromOldest()));
        await host.Client.Entities.Get<Note>("a").ExecuteAsync(new Write(7), cancellationToken: TestContext.Current.CancellationToken);
        Assert.Equal(1, await forwarder.Repeated.Task.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
    }

    [WasNamed(nameof(PostLetter))]
    private sealed record MailLetter(string Text) : ICommand<LetterBoxGrain, int>;

    private sealed class Forwarder : ISubscriber
    {
        private int _attempts;

        internal TaskCompletionSource<int> Repeated { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            ICommand<LetterBoxGrain, int> letter = _attempts < 2 ? new PostLetter("hello") : new MailLetter("hello");
            var letters = await context.SendAsync(context.Event.Key, letter, cancellationToken);
            if (++_attempts < 3) throw new OutageException("The handler fails after its command.", retryAfter: TimeSpan.Zero);
            Repeated.TrySetResult(letters);
        }
    }
}

public sealed record PostLetter(string Text) : ICommand<LetterBoxGrain, int>;

[GrainType("letter-box"), Target("letter-box")]
public sealed class LetterBoxGrain([PersistentState("letters", "actors")] IPersistentState<Dictionary<string, string>> letters) : Grain, ICommandGrain
{
    public async Task<CommandReply> ExecuteAsync(CommandCall call, CancellationToken cancellationToken)
    {
        var isNew = !call.FormerRequestIds.Append(call.RequestId!).Any(letters.State.ContainsKey);
        if (isNew) letters.State.Add(call.RequestId!, ActorsJson.Read<PostLetter>(call.Body).Text);
        await letters.WriteStateAsync(cancellationToken);
        return new CommandReply.Done(ActorsJson.Write(letters.State.Count), Version: 0, Replayed: !isNew);
    }
}
