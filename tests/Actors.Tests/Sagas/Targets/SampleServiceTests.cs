using System.Net.Http.Json;
using System.Text.Json;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Sagas;

/// <summary>The services of the manual follow the rules of <see cref="SagaStepTests"/>.</summary>
[SecondTier]
public sealed class SampleServiceTests : IAsyncLifetime
{
    private readonly HttpClient _http = new();
    private Services _services = null!;

    private string Booking => $"http://127.0.0.1:{_services.Port}/bookings/1";

    public async ValueTask InitializeAsync()
    {
        Requires.Posix("node");
        _services = new Services();
        await _services.StartAsync(Cancel);
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return _services?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task A_step_is_refused_after_its_undo(bool hasRun, bool inDoubt)
    {
        if (hasRun) await SendAsync("do");

        await SendAsync("undo", undoes: "do", inDoubt);

        Assert.Equal("409 step-undone final", await SendAsync("do"));
        Assert.Equal(0, await CountBookingsAsync());
    }

    [Fact]
    public async Task A_second_undo_leaves_a_later_booking()
    {
        await SendAsync("do");
        await SendAsync("undo", undoes: "do");
        await SendAsync("later");

        Assert.Equal("200", await SendAsync("other-undo", undoes: "do"));
        Assert.Equal(1, await CountBookingsAsync());
    }

    private async Task<int> CountBookingsAsync() => (await _http.GetFromJsonAsync<JsonElement>(Booking, Cancel)).GetArrayLength();

    private async Task<string> SendAsync(string key, string? undoes = null, bool inDoubt = false)
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, Booking) { Content = new StringContent("{}") };
        request.Headers.Add("Idempotency-Key", key);
        if (undoes is not null) request.Headers.Add("Actors-Undoes", undoes);
        if (inDoubt) request.Headers.Add("Actors-In-Doubt", "true");

        using var response = await _http.SendAsync(request, Cancel);
        var body = await response.Content.ReadFromJsonAsync<Dictionary<string, string>>(Cancel);
        var finality = response.Headers.Contains("Actors-Refused") ? "final" : "";
        return $"{(int)response.StatusCode} {body!.GetValueOrDefault("code")} {finality}".TrimEnd();
    }

    private sealed class Services() : ServerProcess("services")
    {
        private readonly int _hotelPort = LoopbackPorts.Next();

        protected override IReadOnlyList<string> Command()
            => ["node", Path.Combine(Repository.Root, "docs", "samples", "services.mjs"), $"{Port}", $"{_hotelPort}"];

        protected override Task<bool> AnswersAsync(CancellationToken cancellationToken)
            => Task.FromResult(Output.Contains($":{_hotelPort}", StringComparison.Ordinal));
    }
}
