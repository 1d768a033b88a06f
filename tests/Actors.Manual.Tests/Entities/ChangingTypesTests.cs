using System.Text.Json.Nodes;
using Actors.Commands;
using Actors.Entities;

namespace Actors.Manual.Tests.Entities;

public sealed class ChangingTypesTests
{
    [Fact]
    public void A_state_of_an_earlier_build_is_read_with_its_declarations()
    {
        var stored = new EntityDescription
        {
            Type = "member",
            Id = "ada",
            Version = 1,
            State = """{"name":"Ada","fax":"123","level":"gold","credit":{"euros":1.5}}""",
            Tags = [],
            UpdatedAt = default,
            ExpiresAt = null,
        };

        var expected = new MemberState { FullName = "Ada", Level = Level.Premium, Credit = new Price(150) };
        Assert.Equal(expected, stored.As<MemberState>().State);
    }
}

[Entity("member")]
public sealed class Member : Entity<MemberState>, IHandle<SignUp, bool>
{
    public HandlerResult<bool> Handle(SignUp command) => Update(State with { FullName = command.FullName }, true);
}

[RemovedMember("fax")]
public sealed record MemberState
{
    [WasNamed("name")]
    public string FullName { get; init; } = "";

    public Level Level { get; init; }

    public Price? Credit { get; init; }
}

public enum Level
{
    Basic,
    [WasNamed("gold")] Premium,
}

[WasNamed("register")]
public sealed record SignUp([WasNamed("name")] string FullName) : ICommand<Member, bool>;

public sealed record Price(long Cents) : IUpgradable
{
    public static void Upgrade(JsonObject stored)
    {
        if (stored.Remove("euros", out var euros)) stored["cents"] = (long)((decimal)euros! * 100);
    }
}
