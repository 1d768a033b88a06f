using Actors.Manual.Tests.Sagas.Food;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Faults.Food;

/// <summary>
/// A silo with the manual's food order. Its kitchen leaves a ticket in a folder, so a test sees who cooks without asking it.
/// </summary>
internal sealed class FoodSilo(string tickets) : IKitchen
{
    internal const string Argument = "food-silo";

    internal static Task<int> RunAsync(string tickets)
    {
        var builder = WebApplication.CreateBuilder();
        builder.AddActorsServer(actors => actors.AddEntity<Pantry>().AddSaga<FoodOrder>().AddSaga<OrderLine>());
        builder.Services.AddSingleton<IKitchen>(new FoodSilo(tickets));
        return builder.RunActorsAsync();
    }

    public Task StartAsync(string orderId, string[] dishes, long fencingToken)
        => File.WriteAllTextAsync(Path.Combine(tickets, $"{orderId}.{fencingToken}"), "");
}
