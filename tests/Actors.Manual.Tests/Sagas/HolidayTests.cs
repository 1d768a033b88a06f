using System.Collections.Concurrent;
using Actors.Manual.Tests.Entities;
using Actors.Sagas;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Sagas;

/// <summary>The saga of docs/sagas.md, and what the page says about its methods.</summary>
[SecondTier]
public sealed class HolidayTests : IAsyncLifetime
{
    private const string GuestWithoutSeat = "Ben";
    private const string GuestWithoutAnswer = "Eve";

    private readonly ConcurrentQueue<string> _calls = new();
    private ExampleServer _server = null!;

    public async ValueTask InitializeAsync() => _server = await ExampleServer.StartAsync(builder =>
    {
        builder.AddActorsServer(actors => actors.AddSaga<Holiday>());
        builder.Services.AddScoped<IHotel, Hotel>();
        builder.Services.AddScoped<IAirline, Airline>();
        builder.Services.AddSingleton(_calls);
    });

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task A_holiday_books_the_room_and_then_the_flight()
    {
        var actors = _server.Client;
        using var deadline = new CancellationTokenSource(Eventually.DefaultTimeout);
        var cancellationToken = deadline.Token;

        SagaHandle saga = await actors.Sagas.StartAsync("h-1", new HolidayInput("Ada"));
        SagaDescription current = await saga.WaitAsync(TimeSpan.FromSeconds(5));    // Returns at the end, or after this time.
        SagaDescription completed = await saga.ResultAsync(cancellationToken);      // Waits for the end, however long that takes.

        Assert.Equal("h-1", current.Id);
        Assert.Equal(SagaStatus.Completed, completed.Status);
        Assert.Equal(["book room", "book flight"], _calls);
    }

    [Fact]
    public async Task A_full_flight_cancels_the_room()
    {
        var saga = await _server.Client.Sagas.StartAsync("h-1", new HolidayInput(GuestWithoutSeat));

        var end = await saga.WaitAsync(Eventually.DefaultTimeout);

        Assert.Equal((SagaStatus.Compensated, "flight-full"), (end.Status, end.Error?.Code));
        Assert.Equal(["book room", "cancel room"], _calls);
    }

    [Fact]
    public async Task An_undo_runs_for_a_step_that_never_ran()
    {
        var saga = await _server.Client.Sagas.StartAsync("h-1", new HolidayInput(GuestWithoutAnswer));
        await Eventually.ReadAsync(() => saga.DescribeAsync(), current => current.Error is not null);

        await saga.CancelAsync("The guest has called.");

        Assert.Equal(SagaStatus.Compensated, (await saga.WaitAsync(Eventually.DefaultTimeout)).Status);
        Assert.Equal(["cancel room"], _calls);
    }

    private sealed class Hotel(ConcurrentQueue<string> calls) : IHotel
    {
        public Task BookAsync(string bookingId, string guest, CancellationToken cancellationToken)
        {
            if (guest == GuestWithoutAnswer) throw new HttpRequestException("The hotel does not answer.");

            calls.Enqueue("book room");
            return Task.CompletedTask;
        }

        public Task CancelAsync(string bookingId, CancellationToken cancellationToken)
        {
            calls.Enqueue("cancel room");
            return Task.CompletedTask;
        }
    }

    private sealed class Airline(ConcurrentQueue<string> calls) : IAirline
    {
        public Task BookAsync(string bookingId, string guest, CancellationToken cancellationToken)
        {
            if (guest == GuestWithoutSeat) throw new StepRefusedException("flight-full", "No seat is left.");

            calls.Enqueue("book flight");
            return Task.CompletedTask;
        }
    }
}
