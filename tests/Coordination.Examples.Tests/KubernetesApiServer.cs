using System.Security.Cryptography;

namespace Coordination.Examples.Tests;

/// <summary>A real API server of Kubernetes on the loopback interface, which stores its data in a coordinator. No kubelet runs.</summary>
internal sealed class KubernetesApiServer : IAsyncDisposable
{
    private readonly TestCertificateAuthority _authority = new();
    private readonly string _token = RandomNumberGenerator.GetHexString(32);
    private readonly ServerCluster _store;
    private readonly ServerProcess _process;
    private readonly Uri _url;

    private KubernetesApiServer(string program, ServerCluster store)
    {
        (_store, _url) = (store, new Uri($"https://127.0.0.1:{ReservedPorts.Next()}"));
        var server = _authority.IssueServer();
        var tokens = Path.Combine(_authority.Folder, "tokens");
        File.WriteAllText(tokens, $"{_token},admin,admin,system:masters\n");
        File.WriteAllText(Kubeconfig, $$"""
            current-context: test
            contexts: [{ name: test, context: { cluster: test, user: admin, namespace: default } }]
            clusters: [{ name: test, cluster: { server: "{{_url}}", certificate-authority: "{{_authority.CertificateFile}}" } }]
            users: [{ name: admin, user: { token: "{{_token}}" } }]
            """);

        // No controller creates the service account that the admission of a pod would need.
        _process = ServerProcess.Start(new ServerCommand(program), new DirectoryInfo(_authority.Folder),
        [
            $"--etcd-servers={store.Url}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", $"--secure-port={_url.Port}",
            $"--tls-cert-file={server.CertificateFile}", $"--tls-private-key-file={server.KeyFile}", $"--token-auth-file={tokens}",
            "--service-account-issuer=test", $"--service-account-key-file={server.CertificateFile}",
            $"--service-account-signing-key-file={server.KeyFile}", "--service-cluster-ip-range=10.78.0.0/24",
            "--endpoint-reconciler-type=none", "--disable-admission-plugins=ServiceAccount",
        ]);
    }

    /// <summary>Gets the file with which a client connects as an administrator.</summary>
    public string Kubeconfig => Path.Combine(_authority.Folder, "kubeconfig");

    /// <summary>Starts the server, and waits until it has created the default namespace.</summary>
    public static async Task<KubernetesApiServer> StartAsync(CancellationToken cancellationToken)
    {
        var program = await CondaPackage.RequireAsync("kubernetes-server=1.34.3", "kube-apiserver", cancellationToken);
        var server = new KubernetesApiServer(program, await ServerCluster.Start(ServerKind.Coordinator, size: 1, cancellationToken));
        try
        {
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = server._authority.ClientOptions() });
            http.DefaultRequestHeaders.Authorization = new("Bearer", server._token);
            foreach (var path in (string[])["readyz", "api/v1/namespaces/default"])
            {
                await Eventually.Returns(
                    () => http.GetStringAsync(new Uri(server._url, path), cancellationToken), static _ => true,
                    () => server._process.Output, WaitOptions.Despite<HttpRequestException>());
            }

            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        await _store.DisposeAsync();
        _authority.Dispose();
    }
}
