using Actors.Cluster;
using Actors.Storage;

namespace Actors.Tests.Growth;

public sealed class PlanCheckTests
{
    private static readonly DatabaseStatus[] Databases =
    [
        new("a", "0-1023", Fault: null) { Role = DatabaseRole.Member },
        new("drained", "", Fault: null) { Role = DatabaseRole.Drained },
        new("removed", "", Fault: null) { Role = DatabaseRole.Removed },
        new("other-spare", "", Fault: null) { Role = DatabaseRole.Spare },
    ];

    [Theory]
    [InlineData("a drained b", "b a drained", null)]
    [InlineData("a drained b", null, "StoreChangeRefused The silo two does not answer.")]
    [InlineData("a drained b", "a drained", "StoreChangeRefused The silo two has not opened the database 'b'.")]
    [InlineData("a drained", "a drained b", "StoreChangeRefused The silo one has not opened the database 'b'.")]
    [InlineData("a b", "a b", "StoreChangeRefused The silo one and 1 more have not opened the database 'drained'.")]
    [InlineData("a drained", "a drained", "NotFound No silo has a database 'b'.")]
    public void Every_silo_must_have_the_target_and_the_members(string one, string? two, string? obstacle)
    {
        var refusal = PlanCheck.FindObstacle("b", Databases, [new("one", one.Split(' ')), new("two", two?.Split(' '))]);

        if (obstacle is null) Assert.Null(refusal);
        else Assert.StartsWith(obstacle, $"{refusal?.Code} {refusal?.Detail}", StringComparison.Ordinal);
    }
}
