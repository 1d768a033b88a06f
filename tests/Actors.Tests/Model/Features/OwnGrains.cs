using Actors.Entities;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Model.Features;

/// <summary>A grain of the application's, whose method is interrupted after its command.</summary>
internal sealed class OwnGrains : Feature
{
    [Step]
    internal Task Deposit(ModelAccount account, int choice)
    {
        var token = World.NewName("method");
        var teller = World.Host.Services.GetRequiredService<IGrainFactory>().GetGrain<ITellerGrain>(token);
        return Commands.JudgeAsync(World, account, token, teller.DepositAsync(account.Id, interruptions: choice % 3));
    }
}

[Alias("Actors.Tests.Model.Features.ITellerGrain")]
internal interface ITellerGrain : IGrainWithStringKey
{
    /// <summary>Deposits the grain's key as the token.</summary>
    [Alias("Deposit"), Repeatable]
    Task DepositAsync(string account, int interruptions);
}

internal sealed class TellerGrain(World world, ActorsClient actors) : Grain, ITellerGrain
{
    private int _attempts;

    public async Task DepositAsync(string account, int interruptions)
    {
        var options = new ExecuteOptions { RequestId = RepeatableCall.RequestId };
        await world.Build.DepositAsync(actors, account, this.GetPrimaryKeyString(), options);
        if (++_attempts <= interruptions) throw new SiloUnavailableException("The reply was lost with its silo.");
    }
}
