import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** The callers of ZooKeeper's locks, with the input and output of LockCallers.cs. Curator's mutex blocks, so each caller is a thread. */
public final class CuratorCallers {
    public static void main(String[] arguments) throws Exception {
        // Curator would choose a random server.
        List<CuratorFramework> clients = new ArrayList<>();
        for (String server : arguments[0].split(",")) {
            CuratorFramework client = CuratorFrameworkFactory.newClient(server, new ExponentialBackoffRetry(1000, 3));
            client.start();
            client.blockUntilConnected();
            clients.add(client);
        }

        ExecutorService threads = Executors.newCachedThreadPool();
        try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in))) {
            for (String line; (line = input.readLine()) != null;) {
                String[] words = line.split(" ");
                System.out.println(run(threads, clients.get(Integer.parseInt(words[3])), words));
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static String run(ExecutorService threads, CuratorFramework client, String[] words) throws Exception {
        long end = System.nanoTime() + Long.parseLong(words[2]) * 1_000_000;
        List<Callable<String>> callers = new ArrayList<>();
        for (int caller = 0; caller < Integer.parseInt(words[1]); caller++) {
            String name = words[0].equals("OneName") ? "one" : ProcessHandle.current().pid() + "-" + caller;
            callers.add(() -> repeat(new InterProcessMutex(client, "/locks/" + name), end));
        }

        // The allocated bytes are unknown.
        StringBuilder line = new StringBuilder("0");
        for (Future<String> result : threads.invokeAll(callers)) {
            line.append(result.get());
        }

        return line.toString();
    }

    private static String repeat(InterProcessMutex mutex, long end) throws Exception {
        StringBuilder microseconds = new StringBuilder();
        do {
            long started = System.nanoTime();
            mutex.acquire();
            mutex.release();
            microseconds.append(' ').append((System.nanoTime() - started) / 1000);
        } while (System.nanoTime() - end <= 0);
        return microseconds.toString();
    }
}
