using Actors.Cluster;
using static Actors.Overview.FindingCode;

namespace Actors.Overview;

/// <summary>Judges the silos, roles, partition groups and timers.</summary>
internal static class ClusterFindings
{
    internal static IEnumerable<Finding> Of(ClusterOverview overview) =>
    [
        .. overview.Silos.Where(silos => silos.Key != "active").Select(silos => OfSilos(silos.Key, silos.Value)),
        .. overview.LostSilos.Select(Of),
        .. overview.VacantRoles.Select(Of),
        .. overview.VacantGroups.Select(Of),
        .. overview.TimerProblems.Select(Of),
    ];

    private static Finding OfSilos(string status, int count) => new(
        SiloNotActive,
        new FindingSubject(SubjectKind.Silo),
        count == 1 ? $"A silo is {status}" : $"{count} silos are {status}",
        "That is usual during a release. Otherwise see their logs. To find them: actors cluster list")
    {
        Count = count,
    };

    private static Finding Of(LostSilo silo) => new(
        SiloLost,
        new FindingSubject(SubjectKind.Silo, silo.Address),
        $"The silo {silo.Address} was lost",
        $"See its log{(silo.Host is null ? "" : $" on {silo.Host}")}, and whether it ran out of memory.")
    {
        Detail = "It crashed, was killed or stopped responding.",
        Since = silo.LostAt,
    };

    private static Finding Of(VacantRole role) => new(
        RoleVacant,
        new FindingSubject(SubjectKind.Role, role.Role),
        $"{role.Role} has no leader",
        "Start a candidate. If the role is no longer used, it is removed after an hour.")
    {
        Since = role.Since,
    };

    private static Finding Of(VacantGroup group)
        => new(GroupVacant, new FindingSubject(SubjectKind.Group, group.Group), $"{group.Group} has no members", "Start a member.")
        {
            Detail = $"Nobody processes its {Amounts.Of(group.Partitions, "partition")}.",
            Since = group.Since,
        };

    private static Finding Of(TimerProblem timer) => new(
        TimerFailing,
        new FindingSubject(SubjectKind.Entity, timer.Type, timer.Id),
        $"The timer {timer.Timer} of {timer.Type} {timer.Id} has failed",
        $"It is retried. Fix the cause, or cancel it. See why: {Shell.Command("actors entity timers", timer.Type, timer.Id)}")
    {
        Detail = timer.Code,
        Since = timer.Since,
    };
}
