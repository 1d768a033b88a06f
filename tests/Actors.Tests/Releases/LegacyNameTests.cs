using Actors.Commands;
using Actors.Entities;
using Actors.Testing;
using Actors.Tests.Requests;

namespace Actors.Tests.Releases;

public sealed class LegacyNameTests
{
    [Fact]
    public async Task A_command_is_found_by_the_name_that_the_first_release_stored()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Parcel>());
        var path = "/v1/entities/parcel/p-1/commands/send-s-m-s";

        var (_, reply) = await HttpNode.SendAsync(host, HttpMethod.Post, path, """{"stage":"inTransit"}""");

        Assert.Equal("""{"stage":"in-transit"}""", reply!.ToJsonString());
    }

    public enum Stage
    {
        Packed,
        InTransit,
    }

    public sealed record ParcelState
    {
        public Stage Stage { get; init; }
    }

    public sealed record SendSMS(Stage Stage) : ICommand<Parcel, ParcelState>;

    [Entity("parcel")]
    public sealed class Parcel : Entity<ParcelState>, IHandle<SendSMS, ParcelState>
    {
        public HandlerResult<ParcelState> Handle(SendSMS command) => Reply(new ParcelState { Stage = command.Stage });
    }
}
