namespace OrleansCluster;

/// <summary>The settings that the show, the silos and the front ends share.</summary>
internal sealed class Settings
{
    public Settings(IConfiguration configuration)
    {
        Certificates = configuration["certificates"] is { } folder ? new Certificates(Path.GetFullPath(folder)) : null;
        Kubeconfig = configuration["kubeconfig"] is { } file ? Path.GetFullPath(file) : null;
        Password = configuration["password"];
        Ports = new Ports(configuration.GetValue("port", 5010), HasTls: Certificates is not null, HasPods: Kubeconfig is not null);
    }

    public Ports Ports { get; }

    /// <summary>Gets the certificates for TLS; null without TLS.</summary>
    public Certificates? Certificates { get; }

    /// <summary>Gets the file that leads to an API server of Kubernetes; null without Kubernetes.</summary>
    public string? Kubeconfig { get; }

    /// <summary>Gets the password of the front ends; null without users.</summary>
    public string? Password { get; }

    /// <summary>Returns the environment variables that give these settings to a child process.</summary>
    public Dictionary<string, string?> ToVariables() => new()
    {
        ["BANK_PORT"] = $"{Ports.First}",
        ["BANK_CERTIFICATES"] = Certificates?.Folder,
        ["BANK_KUBECONFIG"] = Kubeconfig,
        ["BANK_PASSWORD"] = Password,
    };
}
