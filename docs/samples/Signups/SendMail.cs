using Actors.Jobs;

namespace Signups;

public sealed record Letter(string To, string Text);

public sealed class SendMail(Mailer mailer) : IJob<Letter>
{
    public Task RunAsync(Letter input, JobContext job, CancellationToken cancellationToken)
        => mailer.SendAsync(input, job.IdempotencyKey, cancellationToken);
}

public sealed class Mailer(HttpClient http)
{
    public async Task SendAsync(Letter letter, string idempotencyKey, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "mails") { Content = JsonContent.Create(letter) };
        request.Headers.Add("Idempotency-Key", idempotencyKey);
        using var response = await http.SendAsync(request, cancellationToken);
        response.EnsureSuccessStatusCode();
    }
}
