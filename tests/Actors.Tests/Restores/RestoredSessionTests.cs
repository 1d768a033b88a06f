using Actors.Sessions;

namespace Actors.Tests.Restores;

/// <summary>What the machine of a session decides after a recovery.</summary>
public sealed class RestoredSessionTests
{
    private readonly SessionOptions _options = new();
    private readonly RestoredRecord<SessionState> _session = new();

    [Fact]
    public void A_session_can_be_opened_during_the_hold_and_its_token_is_above_the_epoch()
    {
        _session.Recover(holdSeconds: 60);
        Assert.Equal(RestoredRecord<SessionState>.Epoch + 1, Assert.IsType<SessionReply.Open>(Open()).Token);
    }

    [Fact]
    public void A_void_session_has_ended_for_its_owner()
    {
        Open();
        _session.Recover(holdSeconds: 0);
        var (image, now) = (_session.Image, _session.Now);
        SessionReply[] replies =
        [
            Open(),
            SessionMachine.Renew(image, new RenewSession(0), _options, now).Reply,
            SessionMachine.Listen(image, new ListenToSession(0, TimeSpan.Zero), _options, now).Reply,
            SessionMachine.Join(image, fits: true, _options, now).Reply,
        ];
        Assert.All(replies, reply =>
        {
            var refusal = Assert.IsType<SessionReply.Refused>(reply).Refusal;
            Assert.Equal(ActorsErrorCode.SessionEnded, refusal.Code);
            Assert.Contains("restored", refusal.Detail, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void A_void_session_is_open_for_its_locks_until_it_has_expired()
    {
        Open();
        _session.Recover(holdSeconds: 0);
        _session.Pass(10.4);
        Assert.IsType<SessionReply.Open>(Watch());
        _session.Pass(0.1);
        Assert.IsType<SessionReply.Refused>(Watch());
    }

    private SessionReply Open()
    {
        var command = new OpenSession { Owner = "me", Ttl = TimeSpan.FromSeconds(10) };
        return _session.Apply(SessionMachine.Open(_session.Image, "s", command, _options, _session.Now));
    }

    private SessionReply Watch()
        => _session.Apply(SessionMachine.Watch(_session.Image, new WatchSession(1, TimeSpan.Zero), _options, _session.Now));
}
