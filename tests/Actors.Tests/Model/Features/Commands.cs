using System.Text.Json;
using Actors.Entities;
using Actors.Tests.Model.Builds;

namespace Actors.Tests.Model.Features;

/// <summary>Single commands, and their repeats by the same or another build.</summary>
internal sealed class Commands : Feature
{
    private const string Claim = "An acknowledged command happens once";

    private readonly List<(ModelAccount Account, string Token, DateTimeOffset At)> _sent = [];

    [Step(4)]
    internal Task Deposit(ModelAccount account, int choice)
    {
        var token = World.NewName("command");
        if (choice % 5 == 0) return SendAsync(account, token, choice, new ExecuteOptions { AtMostOnce = true });
        _sent.Add((account, token, World.Now));
        return SendAsync(account, token, choice, new ExecuteOptions { RequestId = token });
    }

    [Step(2)]
    internal Task Repeat(ModelAccount account, int choice)
    {
        // Receipts are kept for a day.
        _sent.RemoveAll(sent => World.Now - sent.At > TimeSpan.FromHours(20));
        if (_sent.Count == 0) return Task.CompletedTask;
        var (target, token, _) = _sent[choice / 3 % _sent.Count];
        return SendAsync(target, token, choice, new ExecuteOptions { RequestId = token });
    }

    /// <summary>Tells the account what the outcome of a command promises. A refused one must not have happened.</summary>
    internal static async Task JudgeAsync(World world, ModelAccount account, string token, Task outcome)
    {
        var effect = account.Ask(token, Claim);
        try
        {
            await outcome;
            effect.Acknowledge();
        }
        catch (ActorsException exception) when (exception.Code == ActorsErrorCode.OutcomeUnknown)
        {
            effect.Doubt();
        }
        catch (ActorsException exception)
        {
            var hasReason = WireNames.Of(exception.Code) switch
            {
                "purged" => account.Purges > 0,
                "handler-failed" => Bugs.Has(account.Id) && effect.Least == 0,
                _ => exception.IsTransient,
            };
            world.Require(hasReason, "A command or its repeat is refused only for a reason", $"{token}: {exception.Message}");
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            effect.Doubt();
            world.Require(false, $"A caller gets an outcome, and no {exception.GetType().Name}", $"{token}: {exception.Message}");
        }
    }

    private Task SendAsync(ModelAccount account, string token, int choice, ExecuteOptions options)
        => JudgeAsync(World, account, token, World.CallerOf(choice).DepositAsync(Client, account.Id, token, options));
}
