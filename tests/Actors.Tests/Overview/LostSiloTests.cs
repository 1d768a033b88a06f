using System.Net;
using Actors.Cluster;

namespace Actors.Tests.Overview;

public sealed class LostSiloTests
{
    private static readonly DateTime Now = new(2026, 1, 2, 12, 0, 0, DateTimeKind.Utc);

    [Fact]
    public void A_silo_is_lost_if_only_others_have_declared_it_dead_and_that_was_lately()
    {
        MembershipEntry[] members =
        [
            Member(1, SiloStatus.Dead, (Voter: 9, HoursAgo: 30), (Voter: 8, HoursAgo: 5)),
            Member(2, SiloStatus.Dead, (Voter: 9, HoursAgo: 1)),
            Member(3, SiloStatus.Dead, (Voter: 9, HoursAgo: 25)),
            Member(4, SiloStatus.Dead, (Voter: 9, HoursAgo: 2), (Voter: 4, HoursAgo: 1)),
            Member(5, SiloStatus.Dead),
            Member(6, SiloStatus.Active, (Voter: 9, HoursAgo: 1)),
        ];

        var lost = LostSiloWatch.Find(members, Now);

        Assert.Equal([("host-2", 1), ("host-1", 5)], lost.Select(silo => (silo.Host!, (Now - silo.LostAt).Hours)));
    }

    private static SiloAddress Address(int number) => SiloAddress.New(IPAddress.Loopback, number, generation: 1);

    private static MembershipEntry Member(int number, SiloStatus status, params (int Voter, int HoursAgo)[] votes) => new()
    {
        SiloAddress = Address(number),
        HostName = $"host-{number}",
        Status = status,
        SuspectTimes = [.. votes.Select(vote => Tuple.Create(Address(vote.Voter), Now.AddHours(-vote.HoursAgo)))],
    };
}
