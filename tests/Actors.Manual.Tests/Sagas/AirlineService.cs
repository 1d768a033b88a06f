using System.Data.Common;
using Actors.Participant;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging;

namespace Actors.Manual.Tests.Sagas;

/// <summary>The participant of docs/saga-services.md: an airline with one seat, which declines the card "declined".</summary>
internal sealed class AirlineService(WebApplication app, DbDataSource database, DirectoryInfo folder) : IAsyncDisposable
{
    internal string Url => app.Urls.Single();

    internal static async Task<AirlineService> StartAsync()
    {
        var folder = Directory.CreateTempSubdirectory("actors-airline-");
        var database = SqliteFactory.Instance.CreateDataSource($"Data Source={Path.Combine(folder.FullName, "airline.db")};Pooling=False");
        await using var create = database.CreateCommand("create table booking (seat integer primary key, id text, passenger text)");
        await create.ExecuteNonQueryAsync();

        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        var app = builder.Build();
        app.MapGet("/fare", () => new Fare(9900));
        app.MapPost("/charges", (Charge charge) => charge.Card == "declined" ? Results.StatusCode(402) : Results.Ok());
        await MapBookingsAsync(app, database);
        await app.StartAsync();
        return new AirlineService(app, database, folder);
    }

    internal async Task<string?> ReadPassengerAsync()
    {
        await using var select = database.CreateCommand("select passenger from booking");
        return (string?)await select.ExecuteScalarAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await app.DisposeAsync();
        await database.DisposeAsync();
        folder.Delete(recursive: true);
    }

    private static async Task MapBookingsAsync(WebApplication app, DbDataSource database)
    {
        // Creates the table actors_receipts.
        await using (var connection = database.CreateConnection()) await SagaStep.PrepareAsync(connection);

        app.MapPut("/bookings/{id}", async (HttpContext http, string id, Booking booking) =>
        {
            await using var connection = database.CreateConnection();
            return await SagaStep.HandleAsync(http, connection, async transaction =>
            {
                if (await TryBookAsync(transaction, id, booking)) return Results.Ok();
                return Results.Problem("The flight is full.", statusCode: 409, extensions: [new("code", "no-seats")]);
            });
        });

        app.MapDelete("/bookings/{id}", async (HttpContext http, string id) =>
        {
            await using var connection = database.CreateConnection();
            return await SagaStep.HandleAsync(http, connection, async transaction =>
            {
                await CancelAsync(transaction, id);
                return Results.Ok();
            });
        });
    }

    private static async Task<bool> TryBookAsync(DbTransaction transaction, string id, Booking booking)
    {
        const string Insert = "insert or ignore into booking values (1, $id, $passenger)";
        return await ExecuteAsync(transaction, Insert, new("$id", id), new("$passenger", booking.Passenger)) == 1;
    }

    private static Task<int> CancelAsync(DbTransaction transaction, string id)
        => ExecuteAsync(transaction, "delete from booking where id = $id", new SqliteParameter("$id", id));

    private static async Task<int> ExecuteAsync(DbTransaction transaction, string sql, params SqliteParameter[] parameters)
    {
        await using var command = transaction.Connection!.CreateCommand();
        command.Transaction = transaction;
        command.CommandText = sql;
        command.Parameters.AddRange(parameters);
        return await command.ExecuteNonQueryAsync();
    }

    private sealed record Booking(string Passenger);

    private sealed record Charge(string Card, long Cents);
}
