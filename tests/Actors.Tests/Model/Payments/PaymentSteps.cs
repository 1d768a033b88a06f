using System.Text.Json;
using Actors.Sagas;
using Actors.Testing;

namespace Actors.Tests.Model.Payments;

/// <summary>What callers, operators, the provider and time do. Each step takes two random numbers.</summary>
internal sealed class PaymentSteps(PaymentWorld world)
{
    private static readonly PaymentFault[][] Scripts =
    [
        [], [], [], [], [PaymentFault.Slow], [PaymentFault.Slow], [PaymentFault.LostResponse], [PaymentFault.Late],
        [PaymentFault.LostRequest, PaymentFault.LostResponse, PaymentFault.LostResponse], [PaymentFault.None, PaymentFault.Slow],
        [PaymentFault.LostResponse, PaymentFault.Unauthorized], [PaymentFault.None, PaymentFault.Unauthorized],
    ];

    private static readonly int[] Hours = [1, 3, 3, 8, 25, 73];

    private Backup? _backup;
    private bool _hasRestored;
    private bool _hasLateRequests;
    private int _names;

    [Step(3)]
    internal Task StartInvoices(int subject, int choice) => StartAsync(Payment.Invoice, "invoice", subject, choice);

    [Step(4)]
    internal Task StartOrders(int subject, int choice)
        => StartAsync(Payment.Order, subject / 2 % 2 == 0 ? "order-by-id" : "order-by-reference", subject, choice);

    [Step(2)]
    internal Task StartPayouts(int subject, int choice) => StartAsync(Payment.Payouts, "payouts", subject, choice);

    [Step(2)]
    internal Task StartPlainOrders(int subject, int choice) => StartAsync(Payment.Order, "plain-order", subject * 2, choice);

    /// <summary>More requests are lost than <see cref="Actors.Sagas.SagaRetry.Brief"/> has attempts.</summary>
    [Step]
    internal Task StartInOutage(int subject, int choice) => StartPlainOrderAsync([.. Enumerable.Repeat(PaymentFault.LostRequest, 12)]);

    /// <summary>The provider stores an error under the key without charging, and an operator gives the charge a new key.</summary>
    [Step]
    internal async Task StartWithStoredError(int subject, int choice)
    {
        var payment = await StartPlainOrderAsync(PaymentFault.StoredError);
        var saga = world.HandleOf(payment);
        if (await saga.DescribeAsync() is not { Step: "charge", Error.Code: "http-500", Direction: SagaDirection.Forward }) return;

        await saga.ActAsync(new ActOnSaga { Verb = SagaVerb.Pause, RequestId = "pause" });
        var repair = new ActOnSaga { Verb = SagaVerb.Retry, RequestId = "repair", NotExecuted = "charge", NewKey = true };
        if (!await TryAsync(saga.ActAsync(repair))) await saga.ActAsync(new ActOnSaga { Verb = SagaVerb.Resume, RequestId = "resume" });
    }

    [Step]
    internal Task DeclineWith200(int subject, int choice)
    {
        world.Provider.DeclinesWith200 = true;
        return Task.CompletedTask;
    }

    [Step(4)]
    internal async Task Pay(int subject, int choice)
    {
        if (await PickAsync(subject, payment => payment.Kind == Payment.Invoice) is not { } invoice) return;
        await StopAsync(invoice, "signal", saga => saga.SignalAsync("paid", new Receipt("transfer")));
    }

    [Step(3)]
    internal async Task EndWait(int subject, int choice)
    {
        if (await PickAsync(subject, payment => payment.Kind == Payment.Order) is not { } order) return;
        await TryAsync(world.HandleOf(order).SignalAsync(choice % 3 == 0 ? "packed" : "confirmed", new Receipt("note")));
    }

    [Step(4)]
    internal async Task Cancel(int subject, int choice)
    {
        if (await PickAsync(subject, payment => payment.Kind != Payment.Invoice) is not { } payment) return;
        await StopAsync(payment, "cancellation", saga => saga.CancelAsync());
    }

    /// <summary>A blind retry is no repair, so it must be safe. After a restore, it is the operator's word.</summary>
    [Step]
    internal async Task RetryAll(int subject, int choice)
    {
        var sagas = await world.ListAsync();
        foreach (var payment in world.Payments.Where(payment => !payment.WasRestored))
        {
            if (sagas[payment.Id].Status == SagaStatus.Stuck) await TryAsync(world.HandleOf(payment).RetryAsync());
        }
    }

    [Step(2)]
    internal async Task Disturb(int subject, int choice)
    {
        if (await PickAsync(subject, _ => true) is not { } payment) return;
        var reference = payment.Kind == Payment.Order && choice % 2 == 0 ? payment.Shipping : payment.Id;
        if (choice % 5 == 0) world.Provider.Decline(reference);
        Inject(reference, choice / 10);
    }

    /// <summary>Such a provider can execute a late request after it has refused its repeat, and no saga can know that.</summary>
    [Step]
    internal Task StopStoringRefusals(int subject, int choice)
    {
        if (!_hasLateRequests) world.Provider.StoresRefusals = false;
        return Task.CompletedTask;
    }

    [Step]
    internal Task Release(int subject, int choice) => Task.FromResult(world.Provider.Release());

    [Step]
    internal Task TimeOut(int subject, int choice) => world.TimeOutAsync();

    [Step(5)]
    internal Task PassTime(int subject, int choice) => world.PassAsync(TimeSpan.FromHours(Hours[choice % Hours.Length]));

    [Step]
    internal async Task Crash(int subject, int choice) => NoteLoss(await world.CrashAsync(DowntimeOf(choice)));

    [Step]
    internal async Task Deploy(int subject, int choice)
    {
        var build = world.Build with { Version = world.Build.Version + 1 };
        var changed = (subject % 4) switch
        {
            0 => build with { Body = build.Body + 1 },
            1 => build with { Address = build.Address + 1 },

            // No record has the keys of the lost time, so no saga can notice that they were others.
            2 when !_hasRestored => build with { Key = build.Key + 1 },
            _ => build,
        };
        if (changed.Key != build.Key) _backup = null;
        world.Build = changed;
        foreach (var payment in world.Payments)
        {
            payment.WasRestarted = true;
            payment.WasChanged |= changed != build && !IsJson(payment.Definition);
        }

        if (choice % 2 == 0) await world.RestartAsync();
        else NoteLoss(await world.CrashAsync(TimeSpan.Zero));
    }

    [Step(2)]
    internal async Task BackUp(int subject, int choice)
    {
        var awake = await world.AwakeAsync();
        _backup = new Backup(world.Store.BackUp(), [.. world.Payments.Select(payment => (payment, payment.Stop))], awake);
    }

    /// <summary>Sagas that were started after the backup are lost, with all signals and cancellations since then.</summary>
    [Step(2)]
    internal async Task Restore(int subject, int choice)
    {
        if (_backup is not { } backup) return;
        _hasRestored = true;
        world.Store.Restore(backup.File);
        await world.CrashAsync(DowntimeOf(choice));
        await world.ResumeAsync();
        world.Payments.Clear();
        foreach (var (payment, stop) in backup.Payments)
        {
            (payment.Stop, payment.WasRestored) = (stop, true);
            world.Payments.Add(payment);
        }

        NoteLoss(backup.Awake);
    }

    private static bool IsJson(string definition) => definition.StartsWith(PaymentDocuments.Prefix, StringComparison.Ordinal);

    private static TimeSpan DowntimeOf(int choice) => TimeSpan.FromHours(choice % 5 < 3 ? 0 : Hours[choice % Hours.Length]);

    private static Terms TermsOf(string kind, int choice)
    {
        if (kind != Payment.Payouts) return new Terms(900, []);

        // With equal amounts, the provider cannot tell a shared key from a repeat.
        var step = choice % 3 == 0 ? 100 : 0;
        Payout[] items = [new(900, "a"), new(900 + step, choice % 7 == 0 ? "a" : "b"), new(900 + (2 * step), choice % 7 == 1 ? "a" : "c")];
        return new Terms(900, items, FeeKey: choice % 7 == 2 ? "a" : "fee");
    }

    /// <summary>Returns whether the saga has accepted a request.</summary>
    private static async Task<bool> TryAsync(Task request)
    {
        try
        {
            await request;
            return true;
        }
        catch (ActorsException exception) when (exception.Code is ActorsErrorCode.SagaActionConflict or ActorsErrorCode.SagaNotCancellable)
        {
            return false;
        }
    }

    /// <summary>Starts two sagas of one definition, which compete for its slots.</summary>
    private async Task StartAsync(string kind, string shape, int subject, int choice)
    {
        var definition = (subject % 2 == 0 ? "class-" : PaymentDocuments.Prefix) + shape;
        var document = IsJson(definition) ? PaymentDocuments.Of(definition, world.Build) : null;
        if (document is not null) await world.Client.Sagas.DefineAsync(definition, world.Build.Version, document);
        foreach (var variant in new[] { choice, subject + choice + 1 })
        {
            var payment = new Payment(kind, definition, $"{kind}-{++_names:000}", TermsOf(kind, variant));
            int[] declines = kind == Payment.Payouts ? [0, 0, 0, 0, 1] : [0, 0, 1, 2, 3];
            world.Provider.Decline(payment.Id, declines[variant % declines.Length]);
            Inject(payment.Id, variant);
            try
            {
                var input = JsonSerializer.Serialize(payment.Terms, JsonSerializerOptions.Web);
                await world.Client.Sagas.StartAsync(definition, payment.Id, input);
            }
            catch (ActorsException exception) when (payment.SharesKey && exception.Code == ActorsErrorCode.InvalidRequest)
            {
                continue;
            }

            world.Payments.Add(payment);
            await world.RestAsync();
        }
    }

    private async Task<Payment> StartPlainOrderAsync(params PaymentFault[] faults)
    {
        var payment = new Payment(Payment.Order, PaymentClasses.PlainOrderName, $"order-{++_names:000}", new Terms(900, []));
        world.Provider.Inject(payment.Id, faults);
        var input = JsonSerializer.Serialize(payment.Terms, JsonSerializerOptions.Web);
        await world.Client.Sagas.StartAsync(payment.Definition, payment.Id, input);
        world.Payments.Add(payment);
        await world.RestAsync();
        return payment;
    }

    /// <summary>A saga that is awake may send until the answer. One that sleeps can only send because of this request.</summary>
    private async Task StopAsync(Payment payment, string cause, Func<SagaHandle, Task> request)
    {
        var isAwake = (await world.AwakeAsync()).Contains(payment.Id);
        var asked = world.Tap.Now();
        if (await TryAsync(request(world.HandleOf(payment)))) payment.Stop ??= new Stop(cause, isAwake ? world.Tap.Now() : asked);
    }

    private void Inject(string reference, int choice)
    {
        var script = Scripts[choice % Scripts.Length];
        var isLate = script.Contains(PaymentFault.Late);
        if (isLate && !world.Provider.StoresRefusals) return;
        _hasLateRequests |= isLate;
        world.Provider.Inject(reference, script);
    }

    /// <summary>Picks a saga that has not ended. Each state is as likely as any other, so rare states are met too.</summary>
    private async Task<Payment?> PickAsync(int subject, Func<Payment, bool> fits)
    {
        var sagas = await world.ListAsync();
        var states = world.Payments
            .Where(payment => fits(payment) && !sagas[payment.Id].IsFinal)
            .GroupBy(payment => StateOf(sagas[payment.Id]), (_, payments) => payments.ToList())
            .ToList();
        if (states.Count == 0) return null;

        var alike = states[subject % states.Count];
        return alike[subject / states.Count % alike.Count];

        static string StateOf(SagaDescription saga) => saga.Status == SagaStatus.Stuck ? "stuck" : $"{saga.Step} {saga.Error?.Code}";
    }

    private void NoteLoss(HashSet<string> awake)
    {
        foreach (var payment in world.Payments)
        {
            payment.WasRestarted = true;
            if (awake.Contains(payment.Id)) payment.Losses.Add(world.Tap.NodeStarted);
        }
    }

    private sealed record Backup(string File, (Payment Payment, Stop? Stop)[] Payments, HashSet<string> Awake);
}
