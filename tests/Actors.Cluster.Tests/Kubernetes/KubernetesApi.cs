using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>Calls the API server. That is much faster than a kubectl for each call.</summary>
internal sealed class KubernetesApi(string url, string authority, string token) : IDisposable
{
    private readonly HttpClient _http = CreateClient(url, authority, token);

    /// <summary>A client that trusts only this authority.</summary>
    public static HttpClient CreateClient(string url, string authority, string? token = null)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPem(authority);
        var handler = new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = policy } };
        var client = new HttpClient(handler) { BaseAddress = new Uri(url) };
        if (token is not null) client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return client;
    }

    public static async Task<bool> IsOkAsync(HttpClient http, string path, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await http.GetAsync(path, cancellationToken);
            return response.StatusCode == HttpStatusCode.OK;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    public Task<bool> IsReadyAsync(CancellationToken cancellationToken) => IsOkAsync(_http, "/readyz", cancellationToken);

    public Task<JsonNode> GetAsync(string path) => SendAsync(HttpMethod.Get, path, null);

    public async Task<List<JsonNode>> ListAsync(string path) => (await GetAsync(path)).Items("items");

    public Task CreateAsync(string path, object body) => SendAsync(HttpMethod.Post, path, JsonContent.Create(body));

    public Task PatchAsync(string path, JsonNode patch)
        => SendAsync(HttpMethod.Patch, path, new StringContent(patch.ToJsonString(), Encoding.UTF8, "application/merge-patch+json"));

    public Task DeleteAsync(string path) => SendAsync(HttpMethod.Delete, path, null);

    public Task CreateSecretAsync(string space, string name, Dictionary<string, string> stringData)
        => CreateAsync($"/api/v1/namespaces/{space}/secrets", new { metadata = new { name }, stringData });

    /// <summary>The pods of a role that are not being deleted.</summary>
    public async Task<List<JsonNode>> PodsAsync(string space, string role)
    {
        var pods = await ListAsync($"/api/v1/namespaces/{space}/pods?labelSelector=app.kubernetes.io/name%3Dactors-{role}");
        return [.. pods.Where(pod => pod.At("metadata/deletionTimestamp") is null)];
    }

    public void Dispose() => _http.Dispose();

    private async Task<JsonNode> SendAsync(HttpMethod method, string path, HttpContent? content)
    {
        using var response = await _http.RequestAsync(method, path, content);
        var body = await response.Content.ReadAsStringAsync(Cancel);
        Assert.True(response.IsSuccessStatusCode, $"{method} {path}: {body}");
        return JsonNode.Parse(body)!;
    }
}
