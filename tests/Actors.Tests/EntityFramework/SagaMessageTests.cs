using Actors.EntityFrameworkCore;
using Actors.Sagas;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;

namespace Actors.Tests.EntityFramework;

/// <summary>Starts, signals and cancellations that come twice, early or late.</summary>
[Collection(nameof(SqliteBooks))]
public sealed class SagaMessageTests(SqliteBooks app)
{
    private static readonly Meal Pizza = new("pizza");
    private static readonly Approval Ada = new("ada");

    [Theory]
    [InlineData("pizza", "saga-id-taken")]
    [InlineData("pasta", "saga-input-differs")]
    public async Task A_second_start_is_shown_as_failed_and_holds_back_no_signal(string input, string code)
    {
        await app.SaveAsync(books => books.StartSaga(code, Pizza));
        await app.SaveAsync(books => books.StartSaga(code, new Meal(input)));
        await app.SaveAsync(books => books.SignalSaga<Deliver>(code, "accepted", Ada));

        Assert.Equal([code], await app.DropFailedAsync(code));
        Assert.Equal("delivered", (await DescribeAsync(code)).Step);
    }

    [Fact]
    public async Task A_refused_start_does_not_run_when_the_first_saga_has_expired()
    {
        await app.Host.Client.Sagas.StartAsync<Deliver>("expired", Pizza, cancellationToken: Cancel);
        await app.Host.Client.Sagas.Get<Deliver>("expired").CancelAsync(cancellationToken: Cancel);
        await app.Host.AdvanceAsync(TimeSpan.FromHours(40));
        await app.SaveAsync(books => books.StartSaga("expired", new Meal("pasta")));
        await app.Host.SettleAsync(cancellationToken: Cancel);

        await app.Host.AdvanceAsync(TimeSpan.FromHours(10));
        await app.Host.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal(["saga-input-differs"], await app.DropFailedAsync("expired"));
        await Assert.ThrowsAsync<ActorsException>(() => DescribeAsync("expired"));
    }

    [Fact]
    public async Task A_second_signal_with_the_same_payload_is_shown_as_failed()
    {
        await app.SaveAsync(books => books.StartSaga("twice", Pizza));
        await app.SaveAsync(books => books.SignalSaga<Deliver>("twice", "accepted", Ada));
        await app.SaveAsync(books => books.SignalSaga<Deliver>("twice", "accepted", Ada));

        Assert.Equal(["signal-refused"], await app.DropFailedAsync("twice"));
    }

    [Fact]
    public async Task Messages_that_a_restore_brings_back_are_recognized()
    {
        OutboxMessage[] saved = [];
        await app.SaveAsync(books =>
        {
            books.StartSaga("restored", Pizza);
            books.SignalSaga<Deliver>("restored", "accepted", Ada);
            saved = [.. books.ChangeTracker.Entries<OutboxMessage>().Select(entry => entry.Entity)];
        });
        await app.Host.SettleAsync(cancellationToken: Cancel);

        await app.SaveAsync(books => books.AddRange(saved));

        Assert.Empty(await app.DropFailedAsync("restored"));
    }

    [Fact]
    public async Task A_start_that_release_0_5_has_saved_and_delivered_is_recognized()
    {
        await app.Host.Client.Sagas.StartAsync<Deliver>("released", Pizza, cancellationToken: Cancel);

        await app.SaveAsync(books =>
        {
            books.StartSaga("released", Pizza);
            books.ChangeTracker.Entries<OutboxMessage>().Single().Entity.Id = Guid.NewGuid();
        });

        Assert.Empty(await app.DropFailedAsync("released"));
    }

    [Fact]
    public async Task Work_that_is_repeated_in_the_context_of_a_failed_save_starts_and_signals_once()
    {
        await using var books = app.NewContext();
        var line = books.Lines.Add(new Line { Text = null! }).Entity;
        AddMessages();
        await Assert.ThrowsAsync<DbUpdateException>(() => books.SaveChangesAsync(Cancel));

        line.Text = "fixed";
        AddMessages();
        await books.SaveChangesAsync(Cancel);

        Assert.Empty(await app.DropFailedAsync("again"));
        Assert.Equal("delivered", (await DescribeAsync("again")).Step);

        void AddMessages()
        {
            books.StartSaga("again", Pizza);
            books.SignalSaga<Deliver>("again", "accepted", Ada);
        }
    }

    [Fact]
    public async Task A_cancellation_arrives_behind_its_start()
    {
        await app.SaveAsync(books =>
        {
            books.StartSaga("cancelled", Pizza);
            books.CancelSaga<Deliver>("cancelled", "Changed my mind.");
            books.CancelSaga("deliver", "cancelled");
        });

        Assert.Empty(await app.DropFailedAsync("cancelled"));
        var saga = await DescribeAsync("cancelled");
        Assert.Equal((SagaStatus.Compensated, "Changed my mind."), (saga.Status, saga.Error!.Detail));
    }

    [Fact]
    public async Task A_cancellation_of_a_saga_that_has_undone_its_steps_by_itself_is_no_failure()
    {
        await app.SaveAsync(books => books.StartSaga<Charge>("declined-first", Ada));
        await Eventually.StepAsync(HasEndedAsync, () => app.Host.AdvanceAsync(TimeSpan.FromMinutes(1)));

        await app.SaveAsync(books => books.CancelSaga<Charge>("declined-first"));

        Assert.Empty(await app.DropFailedAsync("declined-first"));

        async Task<bool> HasEndedAsync()
        {
            await app.Host.SettleAsync(cancellationToken: Cancel);
            return (await app.Host.Client.Sagas.Get<Charge>("declined-first").DescribeAsync(Cancel)).IsFinal;
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Late_and_repeated_messages_fail_unless_their_sender_lets_them_be_dropped(bool drops)
    {
        var id = $"late-{drops}";
        await app.SaveAsync(books =>
        {
            books.StartSaga(id, Pizza, dropIfStarted: drops);
            books.SignalSaga<Deliver>(id, Deliver.Accepted, Ada, dropIfLate: drops);
            books.SignalSaga<Deliver>(id, "delivered", Ada, dropIfLate: drops);
        });
        await app.Host.SettleAsync(cancellationToken: Cancel);

        await app.SaveAsync(books => books.StartSaga(id, Pizza, dropIfStarted: drops));
        await app.SaveAsync(books => books.SignalSaga<Deliver>(id, Deliver.Accepted, Ada, dropIfLate: drops));
        await app.SaveAsync(books => books.CancelSaga<Deliver>(id, dropIfLate: drops));

        Assert.Equal(drops ? [] : ["saga-id-taken", "signal-refused", "saga-not-cancellable"], await app.DropFailedAsync(id));
        Assert.Equal(SagaStatus.Completed, (await DescribeAsync(id)).Status);
    }

    [Fact]
    public async Task A_start_with_other_input_is_never_dropped()
    {
        await app.SaveAsync(books => books.StartSaga("other-input", Pizza));
        await app.SaveAsync(books => books.StartSaga("other-input", new Meal("pasta"), dropIfStarted: true));

        Assert.Equal(["saga-input-differs"], await app.DropFailedAsync("other-input"));
    }

    [Fact]
    public async Task A_droppable_signal_waits_an_hour_for_its_saga()
    {
        await app.SaveAsync(books => books.SignalSaga<Deliver>("missing", Deliver.Accepted, Ada, dropIfLate: true));
        await app.Host.AdvanceAsync(TimeSpan.FromMinutes(50));
        Assert.Equal("not-found", Assert.Single(await app.FailedAsync("missing")).ErrorCode);

        await app.Host.AdvanceAsync(TimeSpan.FromMinutes(20));

        Assert.Empty(await app.DropFailedAsync("missing"));
    }

    [Fact]
    public void A_signal_with_a_payload_of_another_type_is_refused()
    {
        using var books = app.NewContext();

        var refusal = Assert.Throws<ArgumentException>(() => books.SignalSaga<Deliver>("id", Deliver.Accepted, Pizza));

        Assert.Contains(nameof(Approval), refusal.Message);
    }

    private Task<SagaDescription> DescribeAsync(string id) => app.Host.Client.Sagas.Get<Deliver>(id).DescribeAsync(Cancel);
}
